# Changes of quickjs.c, without which a stack can name another line than the one that runs.

# A loop that is interrupted notes where it stands.
s/if (unlikely(js_poll_interrupts(ctx)))/if (unlikely((sf->cur_pc = pc + 1, js_poll_interrupts(ctx))))/

# Each statement notes its line.
/^static __exception int js_parse_statement_or_decl(/,/^}/{
	s/^    switch(tok = s->token.val) {/    emit_source_pos(s, s->token.ptr);\n&/
}

# An assignment notes its line again after its right side, which may take several lines.
/^static __exception int js_parse_assign_expr2(/,/^}/{
	s/^        put_lvalue(s, opcode, scope, name, label, PUT_LVALUE_KEEP_TOP, FALSE);/        emit_source_pos(s, op_token_ptr);\n&/
}

# What always throws, such as an assignment to a constant, is written before the dead code after it is skipped. It would
# otherwise get the last line of that code.
/^static __exception int resolve_labels(/,/^}/{
	/^        case OP_throw_error:/a\
            add_pc2line_info(s, bc_out.size, line_num);\
            dbuf_put(&bc_out, bc_buf + pos, len);\
            pos_next = skip_dead_code(s, bc_buf, bc_len, pos_next, &line_num);\
            break;
}
