package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs examples in this JVM, and checks their output. */
@Timeout(120)
class ExamplesTest {
  private final PrintStream console = System.out;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @BeforeEach
  void captureOutput() {
    System.setOut(new PrintStream(out, true, UTF_8));
  }

  @AfterEach
  void restoreOutput() {
    System.setOut(console);
  }

  @Test
  void grpc_calls_by_name_reach_both_servers() throws Exception {
    GrpcExample.main(new String[0]);
    assertThat(out.toString(UTF_8).lines())
        .containsExactly("hello from orders-1", "hello from orders-2");
  }

  @Test
  void the_hash_ring_moves_only_the_keys_of_a_killed_member() throws Exception {
    HashRingExample.main(new String[0]);
    assertThat(out.toString(UTF_8))
        .containsSubsequence(
            "Three members: [apple=c, cherry=a, fig=a, lemon=b, mango=c, pear=c]",
            "After c is killed: [apple=a, cherry=a, fig=a, lemon=b, mango=a, pear=b]");
  }
}
