/**
 * Settings for the DNS server and the mDNS bridge. Start with {@link
 * io.paceline.dns.config.DnsConfig} or {@link io.paceline.dns.config.MdnsConfig}.
 */
@NullMarked
package io.paceline.dns.config;

import org.jspecify.annotations.NullMarked;
