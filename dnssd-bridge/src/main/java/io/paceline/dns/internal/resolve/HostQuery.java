package io.paceline.dns.internal.resolve;

import java.net.InetAddress;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/**
 * A query for one record type at a host name outside our zones.
 *
 * @param overLoopback whether the client's query came over loopback
 */
public record HostQuery(Name name, int type, boolean overLoopback) {
  /**
   * Returns whether the client may get a record. Debian's hosts file maps the host's own name to
   * 127.0.1.1, and a local resolver repeats that. Another host would connect to itself.
   */
  boolean admits(Record found) {
    InetAddress address =
        found instanceof ARecord four
            ? four.getAddress()
            : found instanceof AAAARecord six ? six.getAddress() : null;
    return overLoopback || address == null || !address.isLoopbackAddress();
  }
}
