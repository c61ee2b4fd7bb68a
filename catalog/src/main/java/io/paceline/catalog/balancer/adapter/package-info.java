/** Code that the adapters of client libraries share. Not API. */
@NullMarked
package io.paceline.catalog.balancer.adapter;

import org.jspecify.annotations.NullMarked;
