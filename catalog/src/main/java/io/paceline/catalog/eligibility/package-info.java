/**
 * Computes which instances are eligible for new work, and their shares of it. The Java API, DNS and
 * HTTP all use {@link io.paceline.catalog.eligibility.Selector}, so that they prefer the same
 * instances. Not API.
 */
@NullMarked
package io.paceline.catalog.eligibility;

import org.jspecify.annotations.NullMarked;
