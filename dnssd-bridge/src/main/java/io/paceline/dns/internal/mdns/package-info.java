/**
 * Multicast DNS (RFC 6762). {@code MdnsDriver} runs a responder on each link; {@code Importer}
 * registers what it finds there. {@code JmdnsDriver} uses an application's JmDNS instead.
 */
@NullMarked
package io.paceline.dns.internal.mdns;

import org.jspecify.annotations.NullMarked;
