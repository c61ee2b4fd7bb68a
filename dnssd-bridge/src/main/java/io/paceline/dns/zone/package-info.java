/**
 * Computes the records for a question from a catalog snapshot: Consul-style names, DNS service
 * discovery and reverse names. Start with {@link io.paceline.dns.zone.DnsResponder}.
 */
@NullMarked
package io.paceline.dns.zone;

import org.jspecify.annotations.NullMarked;
