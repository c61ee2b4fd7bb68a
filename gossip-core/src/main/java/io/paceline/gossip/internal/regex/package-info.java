/** Compiles regular expressions received over the network, subject to a cost limit. */
@NullMarked
package io.paceline.gossip.internal.regex;

import org.jspecify.annotations.NullMarked;
