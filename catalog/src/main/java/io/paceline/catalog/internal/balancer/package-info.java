/**
 * The chooser implementation: call attempts, load tracking, ejection and retries. Not public API.
 */
@NullMarked
package io.paceline.catalog.internal.balancer;

import org.jspecify.annotations.NullMarked;
