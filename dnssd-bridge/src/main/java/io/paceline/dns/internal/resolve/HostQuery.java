package io.paceline.dns.internal.resolve;

import org.xbill.DNS.Name;

/** A query for one record type at a host name outside our zones. */
public record HostQuery(Name name, int type) {}
