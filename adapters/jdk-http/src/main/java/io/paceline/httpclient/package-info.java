/** Lets the JDK's HTTP client call the services of a catalog by name: {@code http://orders/}. */
@NullMarked
package io.paceline.httpclient;

import org.jspecify.annotations.NullMarked;
