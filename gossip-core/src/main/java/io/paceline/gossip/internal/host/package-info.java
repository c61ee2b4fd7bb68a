/** Internal utilities for the local host: IP addresses, CIDR blocks and the data directory. */
@NullMarked
package io.paceline.gossip.internal.host;

import org.jspecify.annotations.NullMarked;
