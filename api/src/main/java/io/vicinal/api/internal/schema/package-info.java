/** Gives columns ids, and keeps the schemas that a collection has had. Not for applications. */
@NullMarked
package io.vicinal.api.internal.schema;

import org.jspecify.annotations.NullMarked;
