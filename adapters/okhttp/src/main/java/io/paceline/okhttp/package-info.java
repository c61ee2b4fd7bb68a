/** Lets OkHttp call catalog services by name, using URLs like {@code http://orders/}. */
@NullMarked
package io.paceline.okhttp;

import org.jspecify.annotations.NullMarked;
