/**
 * The entry point for a process that uses gossip, DNS and Consul together: {@link
 * io.paceline.Paceline}.
 */
@NullMarked
package io.paceline;

import org.jspecify.annotations.NullMarked;
