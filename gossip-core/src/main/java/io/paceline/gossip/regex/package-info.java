/** Regular expressions from remote parties, with a limit on their cost. */
@NullMarked
package io.paceline.gossip.regex;

import org.jspecify.annotations.NullMarked;
