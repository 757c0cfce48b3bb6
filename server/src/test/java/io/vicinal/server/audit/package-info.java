@NullMarked
package io.vicinal.server.audit;

import org.jspecify.annotations.NullMarked;
