/**
 * Lets the JDK HTTP client call catalog services by name, using URLs like {@code http://orders/}.
 */
@NullMarked
package io.paceline.httpclient;

import org.jspecify.annotations.NullMarked;
