/** Engine settings, including limits that are only changed in tests. */
@NullMarked
package io.paceline.consul.settings;

import org.jspecify.annotations.NullMarked;
