/** The settings of the engines, including the limits that only tests change. */
@NullMarked
package io.paceline.consul.settings;

import org.jspecify.annotations.NullMarked;
