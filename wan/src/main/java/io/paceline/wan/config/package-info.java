/** The settings of the links, and the limits that both the settings and the engine enforce. */
@NullMarked
package io.paceline.wan.config;

import org.jspecify.annotations.NullMarked;
