/**
 * The implementation of {@code GossipNode}, with the settings and operations that only Paceline's
 * own modules use.
 */
@NullMarked
package io.paceline.gossip.embedded;

import org.jspecify.annotations.NullMarked;
