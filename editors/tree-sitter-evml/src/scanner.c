// Comments of evml: `(* … *)`, which nest, and `(** … *)`, which document what follows.
// And the dot of `e.f`, which has no blank on either side.

#include "tree_sitter/parser.h"

enum Kind { COMMENT, DOCUMENTATION, FIELD_DOT };

void *tree_sitter_evml_external_scanner_create(void) { return 0; }
void tree_sitter_evml_external_scanner_destroy(void *payload) { (void)payload; }
unsigned tree_sitter_evml_external_scanner_serialize(void *payload, char *buffer) {
  (void)payload;
  (void)buffer;
  return 0;
}
void tree_sitter_evml_external_scanner_deserialize(void *payload, const char *buffer,
                                                   unsigned length) {
  (void)payload;
  (void)buffer;
  (void)length;
}

static bool is_blank(int32_t c) {
  return c == ' ' || c == '\t' || c == '\r' || c == '\n' || c == 0xfeff;
}

static bool is_letter(int32_t c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

bool tree_sitter_evml_external_scanner_scan(void *payload, TSLexer *lexer, const bool *valid) {
  (void)payload;
  if (valid[FIELD_DOT] && lexer->lookahead == '.') {
    lexer->advance(lexer, false);
    lexer->result_symbol = FIELD_DOT;
    return is_letter(lexer->lookahead);
  }
  while (is_blank(lexer->lookahead)) lexer->advance(lexer, true);
  if (lexer->lookahead != '(') return false;
  lexer->advance(lexer, false);
  if (lexer->lookahead != '*') return false;
  lexer->advance(lexer, false);

  enum Kind kind = COMMENT;
  unsigned depth = 1;
  if (lexer->lookahead == '*') {
    lexer->advance(lexer, false);
    if (lexer->lookahead == ')') {
      // `(**)` is an empty comment.
      lexer->advance(lexer, false);
      depth = 0;
    } else {
      kind = DOCUMENTATION;
    }
  }
  // A comment that is never closed ends with the text.
  while (depth > 0 && !lexer->eof(lexer)) {
    int32_t c = lexer->lookahead;
    lexer->advance(lexer, false);
    if (c == '(' && lexer->lookahead == '*') {
      lexer->advance(lexer, false);
      depth++;
    } else if (c == '*' && lexer->lookahead == ')') {
      lexer->advance(lexer, false);
      depth--;
    }
  }
  lexer->mark_end(lexer);
  lexer->result_symbol = kind;
  return valid[kind];
}
