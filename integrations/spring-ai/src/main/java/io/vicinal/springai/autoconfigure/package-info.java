/** Spring Boot's auto-configuration of the vector store. */
@NullMarked
package io.vicinal.springai.autoconfigure;

import org.jspecify.annotations.NullMarked;
