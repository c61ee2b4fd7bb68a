/**
 * The unicast server's codec. Parses queries and writes responses, with support for EDNS and
 * cookies.
 */
@NullMarked
package io.paceline.dns.internal.wire;

import org.jspecify.annotations.NullMarked;
