/** Converts service, check and external node registrations into registry changes. */
@NullMarked
package io.paceline.http.internal.registration;

import org.jspecify.annotations.NullMarked;
