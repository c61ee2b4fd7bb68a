/** WAN link configuration, and the limits enforced by both the configuration and the engine. */
@NullMarked
package io.paceline.wan.config;

import org.jspecify.annotations.NullMarked;
