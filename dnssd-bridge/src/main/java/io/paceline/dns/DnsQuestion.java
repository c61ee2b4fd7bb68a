package io.paceline.dns;

import org.xbill.DNS.Name;

/**
 * A question of class IN that deserves an answer.
 *
 * @param name in the letter case that it was asked in
 * @param type the QTYPE
 * @param overTcp whether there is room for everything
 * @param source who asks, where that matters
 * @param hosts what is known of host names outside our zones
 * @param nowEpochMillis when
 */
record DnsQuestion(
    Name name,
    int type,
    boolean overTcp,
    QuerySource source,
    HostLookups hosts,
    long nowEpochMillis) {}
