/** The codec of the unicast server: parses queries and writes responses, with EDNS and cookies. */
@NullMarked
package io.paceline.dns.wire;

import org.jspecify.annotations.NullMarked;
