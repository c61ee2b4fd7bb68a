/** Client identities, permissions and audit logging (ADR 10). */
@NullMarked
package io.paceline.http.internal.access;

import org.jspecify.annotations.NullMarked;
