/**
 * Supplies instances when local ones fail: from linked datacenters, or the last known good ones.
 * Not API.
 */
@NullMarked
package io.paceline.catalog.failover;

import org.jspecify.annotations.NullMarked;
