/** Keeps this process's node, session and services in Consul's catalog (Consul: anti-entropy). */
@NullMarked
package io.paceline.consul.internal.register;

import org.jspecify.annotations.NullMarked;
