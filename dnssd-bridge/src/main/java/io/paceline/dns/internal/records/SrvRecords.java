package io.paceline.dns.internal.records;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;

/** Creates SRV records for service instance names, for unicast and multicast DNS. */
public final class SrvRecords {
  private static final int PRIORITY = 0;

  private SrvRecords() {}

  /**
   * Creates an instance's SRV record. The weight is not scaled, because no other SRV record shares
   * its name.
   */
  public static Record of(Name owner, long ttl, ServiceEntry entry, Name target) {
    int port = entry.instance().port();
    return new SRVRecord(owner, DClass.IN, ttl, PRIORITY, configuredWeight(entry), port, target);
  }

  /** Returns the instance's configured weight for its current health status. */
  public static int configuredWeight(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    boolean passing = instance.health() == HealthStatus.PASSING;
    return passing ? instance.weights().passing() : instance.weights().warning();
  }
}
