/** Turns the changes of whole documents into replacements of their chunks. */
@NullMarked
package io.vicinal.kafka.documents;

import org.jspecify.annotations.NullMarked;
