/**
 * Registration by DNS UPDATE (RFC 2136), with TSIG and leases. Start with {@link
 * io.paceline.dns.update.UpdateProcessor}.
 */
@NullMarked
package io.paceline.dns.update;

import org.jspecify.annotations.NullMarked;
