package io.paceline.faults.testbed;

import io.paceline.faults.history.Reply;
import java.io.IOException;
import java.util.Optional;

/** Looks up the healthy instances of a service through one particular API. */
interface Lookup {
  /** Returns the tag to filter by when querying the service, if any. */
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
