/**
 * Multicast DNS (RFC 6762) on one link: services of this host are published as {@code .local}, and
 * selected types from other hosts are imported into the catalog. JmDNS implements the protocol;
 * this package selects and validates instances and supervises the responder.
 */
@NullMarked
package io.paceline.dns.mdns;

import org.jspecify.annotations.NullMarked;
