/**
 * The Consul client and registration implementations, including operations needed only by cluster
 * members.
 */
@NullMarked
package io.paceline.consul.embedded;

import org.jspecify.annotations.NullMarked;
