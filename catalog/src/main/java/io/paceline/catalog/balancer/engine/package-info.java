/** Implements the chooser: attempts, loads, ejections and retries. Not API. */
@NullMarked
package io.paceline.catalog.balancer.engine;

import org.jspecify.annotations.NullMarked;
