/** Supplies instances from linked datacenters when the local ones fail. Not API. */
@NullMarked
package io.paceline.catalog.failover;

import org.jspecify.annotations.NullMarked;
