/**
 * The limits and the rules for names that both the configuration and the engine of links enforce.
 */
@NullMarked
package io.paceline.gossip.wan.limits;

import org.jspecify.annotations.NullMarked;
