/**
 * Client-side load balancing, with ejection of failing instances and retries. Start with {@link
 * io.paceline.catalog.balancer.ServiceChooser}.
 */
@NullMarked
package io.paceline.catalog.balancer;

import org.jspecify.annotations.NullMarked;
