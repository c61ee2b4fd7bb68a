/** Service registration and discovery with Consul, without a local Consul agent. */
@NullMarked
package io.paceline.consul;

import org.jspecify.annotations.NullMarked;
