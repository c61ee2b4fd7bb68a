package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.sidecar.agent.Agent;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("It replaces standard output.")
class WatchCommandTest {
  @Test
  void a_watch_ends_when_its_output_has_no_reader() throws Exception {
    PrintStream original = System.out;
    PrintStream closed =
        new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
    closed.close();
    try (Agent agent = Agents.start("a", "")) {
      List<String> words =
          List.of("watch", "members", "--http-addr", "127.0.0.1:" + agent.httpAddress().getPort());
      System.setOut(closed);

      CompletableFuture<Integer> status =
          CompletableFuture.supplyAsync(() -> PacelineCommand.run(words), SharedThreads.EXECUTOR);

      await().until(status::isDone);
      assertThat(status).isCompletedWithValue(0);
    } finally {
      System.setOut(original);
    }
  }

  @Test
  void columns_are_as_wide_as_their_values() {
    List<String> lines = new ArrayList<>();
    WatchCommand.WatchTable table = new WatchCommand.WatchTable("members", lines::add);
    String member =
        "{'Name': 'orders-7d9f8b6c5-x2x4z', 'Addr': '10.0.0.1', 'Port': 7946, 'Status': 1}";

    table.onEvent("member", JsonParser.parseString(member).getAsJsonObject());
    table.onEvent("ready", new JsonObject());

    assertThat(lines)
        .map(line -> line.replaceFirst("^[0-9:]{8}", "12:00:00"))
        .containsExactly(
            "TIME       WHAT     NAME                    ADDRESS        STATUS",
            "12:00:00Z  present  orders-7d9f8b6c5-x2x4z  10.0.0.1:7946  alive");
  }

  @Test
  void a_chinese_character_takes_two_columns() {
    List<String> lines = new ArrayList<>();
    WatchCommand.WatchTable table = new WatchCommand.WatchTable("members", lines::add);
    String member = "{'Name': '华东库存服务', 'Addr': '10.0.0.1', 'Port': 7946, 'Status': 1}";

    table.onEvent("member", JsonParser.parseString(member).getAsJsonObject());
    table.onEvent("ready", new JsonObject());

    assertThat(lines.getFirst()).contains("NAME          ADDRESS");
    assertThat(lines.getLast()).contains("华东库存服务  10.0.0.1");
  }
}
