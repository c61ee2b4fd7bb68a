package io.paceline.faults.testbed;

import io.paceline.faults.history.Reply;
import java.io.IOException;
import java.util.Optional;

/** One way to ask for the healthy instances of a service. */
interface Lookup {
  /** Returns the tag that queries for this service require, if they require one. */
  static Optional<String> tagOf(String service) {
    return service.startsWith("api-") ? Optional.of(Deployment.TAG) : Optional.empty();
  }

  /**
   * Sends one query.
   *
   * @throws IOException if no valid response arrived
   */
  Reply find(String service) throws IOException;
}
