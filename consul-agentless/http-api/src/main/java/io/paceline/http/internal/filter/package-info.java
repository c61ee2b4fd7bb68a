/**
 * Implements the subset of Consul's filter expressions ({@code ?filter=}, go-bexpr) that service
 * discovery clients use, such as {@code Service.Meta.version == "2" and "blue" in Service.Tags}.
 */
@NullMarked
package io.paceline.http.internal.filter;

import org.jspecify.annotations.NullMarked;
