package io.paceline.dns.internal.zone;

import io.paceline.dns.internal.resolve.HostCache;
import org.xbill.DNS.Name;

/**
 * A valid question of class IN.
 *
 * @param name the query name, in its original letter case
 * @param type the QTYPE
 * @param overTcp whether the query arrived over TCP
 * @param source the client, if responses depend on it
 * @param hosts the cached records for host names outside our zones
 * @param loads loads the catalog data that the query needs
 * @param seed the seed for random record selection
 * @param nowEpochMillis the time of the query
 */
public record DnsQuestion(
    Name name,
    int type,
    boolean overTcp,
    QuerySource source,
    HostCache.Lookups hosts,
    PendingLoads loads,
    long seed,
    long nowEpochMillis) {}
