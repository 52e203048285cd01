{{- if or (gt (len .Release.Name) 36) (not (regexMatch "^[a-z][-a-z0-9]*$" .Release.Name)) }}
{{- fail "the name of the release becomes a part of host names. Choose at most 36 small letters, digits and hyphens, and begin with a letter" }}
{{- end }}
{{- if not .Values.certificates }}
{{- fail "the values lack the defaults of this version. Use --reset-then-reuse-values in place of --reuse-values" }}
{{- end }}
