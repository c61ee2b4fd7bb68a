/** The configuration of {@code io.paceline.consul}: addresses, credentials and settings. */
@NullMarked
package io.paceline.consul.config;

import org.jspecify.annotations.NullMarked;
