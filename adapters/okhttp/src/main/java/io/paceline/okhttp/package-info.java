/** Lets OkHttp call the services of a catalog by name: {@code http://orders/}. */
@NullMarked
package io.paceline.okhttp;

import org.jspecify.annotations.NullMarked;
