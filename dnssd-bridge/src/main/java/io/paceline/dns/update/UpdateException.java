package io.paceline.dns.update;

import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * Rejects an update as a whole; nothing has changed. The client gets the rcode, and the message is
 * logged.
 */
final class UpdateException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int rcode;

  UpdateException(int rcode, String reason) {
    super(reason, null, false, false);
    this.rcode = rcode;
  }

  static UpdateException refused(String reason) {
    return new UpdateException(Rcode.REFUSED, reason);
  }

  /** Throws unless a record of the update obeys a rule. */
  static void require(boolean valid, int rcode, Record record, String problem) {
    if (!valid) {
      throw new UpdateException(
          rcode, record.getName() + " " + Type.string(record.getType()) + " " + problem);
    }
  }

  int rcode() {
    return rcode;
  }
}
