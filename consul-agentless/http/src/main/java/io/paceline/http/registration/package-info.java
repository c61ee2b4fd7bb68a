/** Turns the registration of a service, a check or an external node into registry changes. */
@NullMarked
package io.paceline.http.registration;

import org.jspecify.annotations.NullMarked;
