package io.paceline.faults.testbed;

import io.paceline.faults.history.Reply;
import java.io.IOException;

/** One way to ask for the healthy instances of a service. */
interface Lookup {
  /**
   * Sends one query.
   *
   * @throws IOException if no valid response arrived
   */
  Reply find(String service) throws IOException;
}
