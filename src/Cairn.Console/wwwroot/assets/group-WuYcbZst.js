function r(n,s){const t=new Map;for(const o of n){const e=t.get(s(o));e===void 0?t.set(s(o),[o]):e.push(o)}return t}export{r as g};
