/** What connectors find through {@link java.util.ServiceLoader}. Internal. */
@NullMarked
package io.vicinal.embedding.service;

import org.jspecify.annotations.NullMarked;
