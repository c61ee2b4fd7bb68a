/** Client identities, permissions and audit logging (ADR 85). */
@NullMarked
package io.paceline.http.internal.access;

import org.jspecify.annotations.NullMarked;
