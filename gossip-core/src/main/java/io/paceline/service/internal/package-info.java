/** Small mechanisms that Paceline's modules share. Not API: any release may change them. */
@NullMarked
package io.paceline.service.internal;

import org.jspecify.annotations.NullMarked;
