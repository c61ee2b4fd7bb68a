/**
 * Answers DNS queries from any service catalog: {@link io.paceline.dns.DnsServer} by unicast,
 * {@link io.paceline.dns.MdnsBridge} by multicast.
 */
@NullMarked
package io.paceline.dns;

import org.jspecify.annotations.NullMarked;
