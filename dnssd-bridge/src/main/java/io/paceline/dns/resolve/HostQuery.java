package io.paceline.dns.resolve;

import org.xbill.DNS.Name;

/** The records of one type at a host name outside our zones. */
public record HostQuery(Name name, int type) {}
