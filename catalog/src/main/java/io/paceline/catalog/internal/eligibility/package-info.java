/**
 * Computes which instances are eligible for new requests and how traffic is split among them. The
 * Java API, DNS and HTTP all use {@link io.paceline.catalog.internal.eligibility.InstanceSelector},
 * so that they prefer the same instances. Not API.
 */
@NullMarked
package io.paceline.catalog.internal.eligibility;

import org.jspecify.annotations.NullMarked;
