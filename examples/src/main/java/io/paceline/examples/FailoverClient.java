package io.paceline.examples;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.selection.CallAttempt;
import io.paceline.catalog.selection.CallOutcome;
import io.paceline.catalog.selection.Chosen;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.gossip.GossipNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;

/**
 * Fetches pages from any healthy instance of a service. An unreachable instance is ranked last, so
 * the retry and later calls go to other instances without waiting for failure detection.
 */
final class FailoverClient {
  private static final int TRIES = 8;
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(500);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT).build();
  private final String service;
  private final ServiceChooser chooser;

  FailoverClient(GossipNode node, String service) {
    this.service = service;
    this.chooser = node.catalog().chooser(service).build();
  }

  // region http
  /** Returns the first response from any instance. Use it only for idempotent requests. */
  String get(String path) throws IOException, InterruptedException {
    IOException last = new IOException("no instance of " + service);
    for (int i = 0; i < TRIES; i++) {
      Optional<Chosen> chosen = chooser.choose();
      if (chosen.isPresent()) {
        try {
          return get(chosen.get(), path);
        } catch (IOException e) {
          last = e;
        }
      }
    }
    throw last;
  }

  private String get(Chosen chosen, String path) throws IOException, InterruptedException {
    try (CallAttempt attempt = chosen.begin()) {
      try {
        String body = http.send(request(chosen.entry(), path), BodyHandlers.ofString()).body();
        attempt.end(CallOutcome.SUCCESS);
        return body;
      } catch (IOException e) {
        attempt.end(CallOutcome.NO_RESPONSE);
        throw e;
      }
    }
  }

  // endregion

  private static HttpRequest request(ServiceEntry entry, String path) {
    URI uri = URI.create("http://" + entry.address() + ":" + entry.instance().port() + path);
    return HttpRequest.newBuilder(uri).timeout(ANSWER_TIMEOUT).build();
  }
}
