package io.paceline.consul.simulation;

import io.paceline.consul.internal.driver.ConsulDriver;
import io.paceline.consul.internal.message.RelayedResponse;
import io.paceline.consul.internal.proxy.ForwardingClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Follows a service through a member's proxy with blocking queries, as {@code consul watch} does.
 */
final class HttpWatcher {
  static final String SERVICE = "web";

  private static final String URL = "health/service/" + SERVICE + "?passing";
  private static final Duration WAIT = Duration.ofSeconds(45);
  private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

  private final ConsulDriver driver;
  private final ForwardingClient client;
  private Optional<RelayedResponse> last;

  /** The last list, which a client keeps while its agent restarts. */
  private Optional<RelayedResponse> lastList;

  /** Starts a watcher, which continues from the index of the given list. */
  HttpWatcher(ConsulDriver driver, ForwardingClient client, Optional<RelayedResponse> known) {
    this.driver = driver;
    this.client = client;
    this.last = known;
    this.lastList = known;
    read();
  }

  Optional<RelayedResponse> lastList() {
    return lastList;
  }

  void evictResponse() {
    client.evictResponses();
  }

  private void read() {
    CompletableFuture<RelayedResponse> next =
        last.map(seen -> client.watch(URL, seen, WAIT))
            .orElseGet(() -> client.send("GET", URL, ""));
    next.whenComplete(
        (response, failure) -> {
          last = Optional.ofNullable(response).filter(got -> got.status() == 200);
          lastList = last.or(() -> lastList);
          driver.schedule(PAUSE_NANOS, this::read);
        });
  }

  /** Returns the endpoints in the last response, or empty if the last request has failed. */
  Optional<List<String>> endpoints() {
    return last.map(
        response ->
            ForwardingClient.entries(response).stream()
                .map(entry -> Endpoint.key(entry.instance().id(), entry.port()))
                .sorted()
                .toList());
  }
}
