/** Where the health checks that clients register may connect to. */
@NullMarked
package io.paceline.http.checks;

import org.jspecify.annotations.NullMarked;
