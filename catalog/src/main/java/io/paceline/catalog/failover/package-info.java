/** Decides what to answer when a service has no healthy local instance. Not API. */
@NullMarked
package io.paceline.catalog.failover;

import org.jspecify.annotations.NullMarked;
