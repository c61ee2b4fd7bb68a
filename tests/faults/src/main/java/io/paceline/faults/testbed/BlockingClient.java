package io.paceline.faults.testbed;

import io.paceline.faults.history.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Watches services with blocking queries, as a proxy does. A {@link Lookup} returns the last
 * response without sending a request. The wait time exceeds every time limit that the test checks,
 * so a missed wakeup in the agent shows up as an outdated answer. Thread-safe.
 */
final class BlockingClient implements Lookup {
  private static final Duration WAIT = Duration.ofMinutes(5);
  private static final Duration RETRY = Duration.ofMillis(500);

  private final AgentDaemon agent;
  private final Map<String, Reply> beliefs = new ConcurrentHashMap<>();

  BlockingClient(AgentDaemon agent) {
    this.agent = agent;
  }

  /** Starts a thread that watches a service and passes each response to {@code responses}. */
  void follow(String service, Background threads, Consumer<Reply> responses) {
    threads.repeat(
        "the blocking queries for " + service,
        RETRY,
        () -> {
          Consumer<Reply> believe = responses.andThen(reply -> beliefs.put(service, reply));
          try {
            blockUntilError(service, believe);
          } catch (IOException e) {
            believe.accept(Reply.none(e.toString()));
          }
        });
  }

  private void blockUntilError(String service, Consumer<Reply> believe) throws IOException {
    LocalHttp owner = agent.asOwner();
    LocalHttp http = new LocalHttp(owner.machine(), owner.headers(), WAIT.multipliedBy(2));
    String index = "0";
    while (!index.isEmpty()) {
      LocalHttp.Response response =
          http.get(
              HealthQuery.path(service) + "&index=" + index + "&wait=" + WAIT.toSeconds() + "s");
      believe.accept(HealthQuery.reply(response));
      index = response.status() == 200 ? response.header().apply("X-Consul-Index") : "";
    }
  }

  @Override
  public Reply find(String service) {
    return beliefs.getOrDefault(service, Reply.none("no response yet"));
  }
}
