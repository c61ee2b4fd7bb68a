/**
 * Answers DNS questions from a catalog snapshot. Supports Consul-style names, DNS service discovery
 * and reverse lookups. Start with {@link io.paceline.dns.internal.zone.DnsResponder}.
 */
@NullMarked
package io.paceline.dns.internal.zone;

import org.jspecify.annotations.NullMarked;
